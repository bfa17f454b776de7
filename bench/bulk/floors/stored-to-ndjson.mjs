/**
 * The floor of every path that reads: a loop that turns stored record batches into lines of
 * CloudEvents, bytes to bytes. It checks no attribute, escapes nothing and sends nothing.
 */
import { hash } from 'node:crypto';
import { readdir, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';

const BATCH_HEADER_BYTES = 61;
const [QUOTE, COLON, COMMA] = Buffer.from('":,');
const output = Buffer.alloc(1 << 20);

/** Writes the lines of all records in a segment. @returns their number */
function convert(log, send) {
  let [at, end, count] = [0, 0, 0];
  const varint = () => {
    let value = 0;
    for (let shift = 0, byte = 0x80; byte & 0x80; shift += 7)
      value |= ((byte = log[at++]) & 0x7f) << shift;
    return (value >>> 1) ^ -(value & 1);
  };
  const copy = (from, to) => {
    for (let index = from; index < to; index += 1) output[end++] = log[index];
  };
  const quoted = (skipped, after) => {
    const length = varint();
    output[end++] = QUOTE;
    copy(at + skipped, (at += length));
    output[end++] = QUOTE;
    output[end++] = after;
  };
  // The broker reserves space with zeros.
  while (at + BATCH_HEADER_BYTES < log.length && log.readInt32BE(at + 8) > 0) {
    let left = log.readInt32BE(at + BATCH_HEADER_BYTES - 4);
    for (at += BATCH_HEADER_BYTES; left > 0; left -= 1, count += 1) {
      if (end > output.length / 2) {
        send(output.subarray(0, end));
        end = 0;
      }
      // Length, attributes, timestamp and offset.
      for (let field = 0; field < 4; field += 1) varint();
      const keyLength = varint();
      at += Math.max(keyLength, 0);
      const valueLength = varint();
      const value = log.subarray(at, (at += valueLength));
      const start = end;
      for (let headers = varint(); headers > 0; headers -= 1) {
        quoted('ce_'.length, COLON);
        quoted(0, COMMA);
      }
      const id = hash('sha256', output.subarray(start, start + 55), 'hex');
      JSON.parse(value.latin1Slice());
      end += output.latin1Write(`"messageId":"msg_${id.slice(0, 26)}","data":`, end);
      output.set(value, end);
      end += valueLength;
    }
  }
  return count;
}

/** The first segment of each partition of a topic of the embedded broker. */
async function segmentsOf({ platform: { dataDir }, name }) {
  const paths = (await readdir(dataDir, { recursive: true })).map((path) => join(dataDir, path));
  for (const path of paths.filter((each) => each.endsWith('topic.json'))) {
    if (JSON.parse(await readFile(path, 'utf8')).name !== name) continue;
    const isSegment = (each) => each.startsWith(dirname(path)) && /\/0+\.log$/.test(each);
    return Promise.all(paths.filter(isSegment).map((each) => readFile(each)));
  }
  return [];
}

/**
 * @param send further work on each half megabyte of lines
 * @returns CPU microseconds an event, with a message id and a JSON check; NaN on another Kafka
 */
export async function storedToNdjson(backlog, send = () => undefined) {
  const segments = await segmentsOf(backlog);
  for (const segment of segments) convert(segment, send);
  const before = process.cpuUsage();
  const count = segments.reduce((sum, segment) => sum + convert(segment, send), 0);
  const { user, system } = process.cpuUsage(before);
  return count === 0 ? Number.NaN : (user + system) / count;
}
