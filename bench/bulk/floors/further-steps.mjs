/** The floors of batched webhooks and files: the loop of a stream, and the step that each must add. */
import { snappyCompress } from 'hyparquet-writer/src/snappy.js';
import { createHmac, hash } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { storedToNdjson } from './stored-to-ndjson.mjs';

/** A batch's id is a hash of its body, and its signature another one. */
export const signed = (backlog) =>
  storedToNdjson(backlog, (body) =>
    createHmac('sha256', 'secret').update(hash('sha256', body)).update(body).digest(),
  );

export const gzipped = (backlog) => storedToNdjson(backlog, (rows) => gzipSync(rows, { level: 3 }));

/** It builds no columns. */
export const snappy = (backlog) => storedToNdjson(backlog, snappyCompress);
