import { queryOptions } from '@tanstack/react-query';
import { reading, type Schemas } from '../../api/client';
import { queryClient } from '../../api/query-client';

/** A key without its secret. */
export type Key = Schemas['KeyView'];

/** One page of the keys, sorted by id. */
export const keysQuery = (cursor: string | undefined) =>
  queryOptions({
    queryKey: ['keys', cursor],
    queryFn: reading('/v1/keys', { query: { cursor, limit: 50 } }),
  });

/** One key. */
export const keyQuery = (id: string) =>
  queryOptions({
    queryKey: ['key', id],
    queryFn: reading('/v1/keys/{id}', { params: { id } }),
    gcTime: 0,
  });

/** One page of the people who are signed in. */
export const peopleQuery = (cursor: string | undefined) =>
  queryOptions({
    queryKey: ['people', cursor],
    queryFn: reading('/v1/people', { query: { cursor, limit: 100 } }),
  });

/** The stage of a rotation of the encryption key. Each request asks every process. */
export const encryptionQuery = queryOptions({
  queryKey: ['encryption'],
  queryFn: reading('/v1/encryption'),
});

/** Reloads the list after a change. */
export const refreshKeys = (): void => void queryClient.invalidateQueries({ queryKey: ['keys'] });
