/** With this option, npm prints each request to a registry, also one that its cache answers. */
export const SHOW_REQUESTS = '--loglevel=http';

/** The requests in npm's output that name a package of ours. We do not own those names. */
export const requestsForOwnNames = (output) =>
  output.split('\n').filter((line) => /^npm http .*https?:\/\/\S*\/@?millrace/.test(line));
