interface Page {
  readonly data: readonly unknown[];
  readonly nextCursor: string | null;
  readonly isPartial: boolean;
}

/** A request reads a limited part of the log, and may find nothing in it. */
const MAX_REQUESTS = 10;

/** Reads past a few empty pages. The result is partial if one of those pages was. */
export async function firstFindings<Found extends Page>(
  read: (cursor: string) => Promise<Found>,
  from: string,
): Promise<Found> {
  let isPartial = false;
  for (let cursor = from, requests = 1; ; requests += 1) {
    const page = await read(cursor);
    isPartial ||= page.isPartial;
    if (page.data.length > 0 || !page.nextCursor || requests === MAX_REQUESTS)
      return { ...page, isPartial };
    cursor = page.nextCursor;
  }
}
