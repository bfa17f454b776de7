import type { DataSource } from 'typeorm';

import { GroupCommit } from '#common/async/group-commit.js';
import { columnsOf } from '#common/database/columns-of.js';
import {
  KEEP_SUBSCRIPTIONS,
  OF_KNOWN_SUBSCRIPTION,
} from '#shared/subscriptions/persistence/deleted-subscriptions.js';
import {
  LONGEST_POLL_MS,
  type PlaceClaim,
  type PlaceLeases,
} from '../sending/engine/shared-places.js';

/** A holder that has not claimed for this long wants no further places. */
const WANTS_FOR_MS = 3 * LONGEST_POLL_MS;

/**
 * The columns of a row after the claim `w`. Each other holder keeps what it holds, and up to an equal
 * part of the limit if it wants that. The part is rounded up for those whose last grant (`since`) is
 * older, so holders take turns even at one place. Times are milliseconds on the clock of Postgres.
 */
const afterClaim = (holders: string): string => `
  WITH clock AS (SELECT extract(epoch FROM clock_timestamp()) * 1000 AS now),
  live AS (
    SELECT key, value, held, since, CASE WHEN now < at + ${WANTS_FOR_MS} THEN h.wanted ELSE 0 END AS wants
    FROM clock, jsonb_each(${holders}),
      jsonb_to_record(value) AS h (held int, wanted int, since numeric, at numeric, until numeric)
    WHERE now < until),
  own AS (
    SELECT min(since) FILTER (WHERE key = w.holder) AS since,
      w.places / (1.0 + count(*) FILTER (WHERE key <> w.holder AND wants > 0)) AS part
    FROM live),
  rest AS (
    SELECT coalesce(jsonb_object_agg(key, value), '{}') AS holders,
      coalesce(sum(greatest(held, least(wants,
        CASE WHEN live.since >= own.since THEN floor(part) ELSE ceil(part) END))), 0)::int AS taken
    FROM live, own WHERE key <> w.holder)
  SELECT given, CASE WHEN w.running + w.wanted = 0 THEN rest.holders
    ELSE rest.holders || jsonb_build_object(w.holder, jsonb_build_object(
      'held', greatest(w.running, given), 'wanted', w.wanted, 'at', now, 'until', now + w.lease_ms,
      'since', CASE WHEN given > 0 THEN now ELSE coalesce(own.since, now) END)) END
  FROM clock, own, rest, greatest(0, least(w.wanted, w.places - taken)) AS given`;

/** All processes lock the rows in the same order. */
const CLAIM = `
  WITH w AS (
    SELECT * FROM unnest($1::uuid[], $2::text[], $3::int[], $4::int[], $5::int[], $6::int[])
      AS w (subscription_uid, holder, places, running, wanted, lease_ms))
  INSERT INTO request_places AS p (subscription_uid, granted, holders)
  SELECT subscription_uid, claimed.* FROM w, LATERAL (${afterClaim(`'{}'`)}) claimed
  WHERE ${OF_KNOWN_SUBSCRIPTION} AND NOT EXISTS (${KEEP_SUBSCRIPTIONS}) ORDER BY subscription_uid
  ON CONFLICT (subscription_uid) DO UPDATE SET (granted, holders) = (
    SELECT claimed.* FROM w, LATERAL (${afterClaim('p.holders')}) claimed
    WHERE w.subscription_uid = p.subscription_uid)
  RETURNING subscription_uid AS uid, granted`;

/** The leased places of webhooks with several owners. Concurrent calls share a statement. */
export class PlaceStore implements PlaceLeases {
  private readonly statements = new GroupCommit(async (claims: readonly PlaceClaim[]) => {
    const rows = await this.dataSource.query<{ uid: string; granted: number }[]>(
      CLAIM,
      columnsOf(claims, 'uid', 'holder', 'limit', 'running', 'wanted', 'leaseMs'),
    );
    return new Map(rows.map(({ uid, granted }) => [uid, granted]));
  });

  constructor(private readonly dataSource: DataSource) {}

  async claim(claim: PlaceClaim): Promise<number> {
    return (await this.statements.run(claim, 1)).get(claim.uid) ?? 0;
  }
}
