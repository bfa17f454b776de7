import { setImmediate as nextTurn } from 'node:timers/promises';

/** Returns a function for single jobs. It passes all that came during one `send` to the next. */
export function gathering(send) {
  let sent = Promise.resolve();
  let next;
  return (job) => {
    if (next === undefined) {
      next = [];
      sent = sent.then(nextTurn).then(() => {
        const jobs = next;
        next = undefined;
        return send(jobs);
      });
    }
    next.push(job);
    return sent;
  };
}
