import { queryOptions } from '@tanstack/react-query';
import { getWithETag, type Tagged } from '../../../api/client';
import type { Subscription } from '../queries';

/** A subscription with the tag for `If-Match`. */
export type Version = Tagged<Subscription>;

/**
 * The present version, never one from an earlier visit.
 * @param after the tag of a version that is outdated
 */
export const versionQuery = (id: string, after?: string) =>
  queryOptions({
    queryKey: ['subscription-version', id, after],
    queryFn: ({ signal }): Promise<Version> =>
      getWithETag('/v1/subscriptions/{id}', { params: { id }, signal }),
    gcTime: 0,
  });
