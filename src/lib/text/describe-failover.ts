/** Describes a failover for operators, in the log, `/readyz` and the notification. */
export const describeFailover = ({
  since,
  until,
}: {
  readonly since: string;
  readonly until: string;
}): string =>
  `Postgres has failed over, and may have lost what it stored between ${since} and ${until}. Events of that time are delivered again. Scheduled events, cancellations, idempotency keys, seeks, retries of dead letters and changes of schedules and batch jobs may be missing: repeat them. The audit log names each lost change of a definition. See docs/operations/failover.md.`;
