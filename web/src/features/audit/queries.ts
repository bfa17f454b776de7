import { keepPreviousData, queryOptions } from '@tanstack/react-query';
import { reading, type RequestOptions, type Schemas } from '../../api/client';

/** An entry of the audit log. */
export type Entry = Schemas['AuditEntryView'];

type Choice = RequestOptions<'GET', '/v1/activity/audit'>['query'];

/** One page of the audit log, newest first. */
export const auditQuery = (choice: Choice) =>
  queryOptions({
    queryKey: ['audit', choice],
    queryFn: reading('/v1/activity/audit', { query: { ...choice, limit: 50 } }),
    placeholderData: keepPreviousData,
  });
