/**
 * The floor of publishing: a loop that proves a body to be JSON, copies each event into a batch,
 * and makes its message id. It checks no attribute, computes no checksum and has no network.
 */
import { hash } from 'node:crypto';

const BODIES = 200;

/** @param text a batch of CloudEvents @returns CPU microseconds an event */
export function bodyToRecords(text) {
  const body = Buffer.from(text);
  const batch = Buffer.alloc(body.length);
  const publish = () => {
    const events = JSON.parse(body.toString());
    const bytes = Math.floor(body.length / events.length);
    const results = events.map(({ source, id }, offset) => {
      body.copy(batch, offset * bytes, offset * bytes, (offset + 1) * bytes);
      return `{"messageId":"${hash('sha256', source + id, 'hex')}","offset":${offset}}`;
    });
    Buffer.from(`[${results}]`);
    return events.length;
  };
  for (let done = 0; done < BODIES; done += 1) publish();
  const before = process.cpuUsage();
  let count = 0;
  for (let done = 0; done < BODIES; done += 1) count += publish();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / count;
}
