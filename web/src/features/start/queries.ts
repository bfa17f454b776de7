import { keepPreviousData, queryOptions } from '@tanstack/react-query';
import { reading, type ResponseOf } from '../../api/client';

/** What flows, fails and lags. */
export type Overview = ResponseOf<'GET', '/v1/activity/overview'>;
/** A subscription that needs attention. */
export type Concern = Overview['unhealthy']['data'][number];
/** The figures of one minute. */
export type Point = ResponseOf<'GET', '/v1/activity/series'>['data'][number];

/** How often the overview asks again. */
export const REFRESH_MS = 3000;

/** The overview, kept current. */
export const overviewQuery = queryOptions({
  queryKey: ['activity', 'overview'],
  queryFn: reading('/v1/activity/overview'),
  refetchInterval: REFRESH_MS,
});

/** The minutes of a range, kept current. */
export const seriesQuery = (query: {
  topic?: string;
  subscription?: string;
  rangeSeconds: number;
}) =>
  queryOptions({
    queryKey: ['activity', 'series', query],
    queryFn: reading('/v1/activity/series', { query }),
    refetchInterval: REFRESH_MS * Math.ceil(query.rangeSeconds / 3600),
    placeholderData: keepPreviousData,
  });
