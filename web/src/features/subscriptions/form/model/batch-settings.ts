import { RAW, RECORD_HEADERS } from './common-settings';
import type { Group, Texts } from './setting';

const inS3 = (texts: Texts) => !/^\s*file:/i.test(texts['batch.files.url'] ?? '');
const hasKey = (texts: Texts) => inS3(texts) && !texts['batch.files.s3.machineRole'];

/** The settings of a batch subscription. */
export const BATCH: readonly Group[] = [
  {
    settings: [
      {
        path: 'batch.files.url',
        label: 'Destination',
        type: 'url',
        hint: 's3://bucket/prefix. The operator can also use file:folder.',
        required: true,
      },
      {
        path: 'batch.files.s3.endpoint',
        label: 'S3 endpoint',
        hint: 'Empty: Amazon S3.',
        when: inS3,
      },
      { path: 'batch.files.s3.region', label: 'Region', when: inS3 },
      {
        path: 'batch.files.s3.machineRole',
        label: "Use the AWS role of Millrace's machine",
        hint: 'Instead of an access key. Only for admin keys.',
        type: 'flag',
        when: inS3,
      },
      {
        path: 'batch.files.s3.accessKeyId',
        label: 'Access key id',
        type: 'secret',
        required: true,
        when: hasKey,
      },
      {
        path: 'batch.files.s3.secretAccessKey',
        label: 'Secret access key',
        type: 'secret',
        required: true,
        when: hasKey,
      },
      {
        path: 'batch.files.format',
        label: 'Format',
        choices: { parquet: 'Parquet', ndjson: 'NDJSON' },
      },
    ],
  },
  {
    title: 'Size of files',
    settings: [
      { path: 'batch.maxEvents', label: 'Events per file', type: 'number' },
      { path: 'batch.maxBytes', label: 'Bytes per file', type: 'number' },
      {
        path: 'batch.maxSeconds',
        label: 'Max wait (seconds)',
        hint: 'The first of the three limits closes a file.',
        type: 'number',
      },
    ],
  },
  {
    title: 'Folders and content',
    settings: [
      {
        path: 'batch.files.partitionBy',
        label: 'Folders',
        choices: { hour: 'One per hour', day: 'One per day', none: 'One for all files' },
      },
      {
        path: 'batch.files.successMarker',
        label: '_SUCCESS in complete folders',
        type: 'boolean',
        choices: { false: 'No', true: 'Yes' },
      },
      {
        path: 'batch.files.compression',
        label: 'Compression',
        choices: { snappy: 'Snappy', zstd: 'Zstandard' },
        when: (texts) => texts['batch.files.format'] !== 'ndjson',
      },
      RECORD_HEADERS,
      RAW,
    ],
  },
  {
    title: 'More about S3',
    settings: [
      {
        path: 'batch.files.s3.pathStyle',
        label: 'Name of the bucket',
        type: 'boolean',
        choices: { false: 'In the host name', true: 'In the path' },
        when: inS3,
      },
      {
        path: 'batch.files.s3.sessionToken',
        label: 'Session token',
        hint: 'For temporary credentials. New keys remove the stored token.',
        type: 'secret',
        when: hasKey,
      },
    ],
  },
];
