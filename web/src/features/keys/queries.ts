import { queryOptions } from '@tanstack/react-query';
import { api } from '../../api/client';
import { queryClient } from '../../api/query-client';

/** One page of the keys, sorted by id. */
export const keysQuery = (cursor: string | undefined) =>
  queryOptions({
    queryKey: ['keys', cursor],
    queryFn: ({ signal }) => api('GET', '/v1/keys', { query: { cursor, limit: 50 }, signal }),
  });

/** The stage of a rotation of the encryption key. Each request asks every process. */
export const encryptionQuery = queryOptions({
  queryKey: ['encryption'],
  queryFn: ({ signal }) => api('GET', '/v1/encryption', { signal }),
});

/** Reloads the list after a change. */
export const refreshKeys = (): void => void queryClient.invalidateQueries({ queryKey: ['keys'] });
