/** One process's share of the proof that a promotion has lost nothing (ADR 323). Pure. */
import type { Server } from './heartbeat.js';

/** A place in the WAL, behind all commits on which the process relies. */
export interface Mark {
  readonly timeline: string;
  readonly position: bigint;
  /** How many processes had left the installation. The position is behind their commits too. */
  readonly departures: number;
}

const follows = (next: string, timeline: string): boolean =>
  Number.parseInt(next, 16) === Number.parseInt(timeline, 16) + 1;

/** Follows how far the process's commits reach in the WAL. */
export class CommitTrail {
  private mark: Mark | undefined;
  private interruptions = 0;
  private survived: { readonly serverId: string; readonly mark: Mark } | undefined;

  /** A commit has no known position. Only a later `extend` covers it. */
  interrupt(): void {
    this.mark = undefined;
    this.interruptions += 1;
  }

  /**
   * Covers all commits that have ended before this call.
   * @param ask returns the server's present position
   * @throws the errors of `ask`
   */
  async extend(timeline: string, departures: number, ask: () => Promise<bigint>): Promise<void> {
    const { interruptions } = this;
    const position = await ask();
    const { mark } = this;
    if (interruptions !== this.interruptions || (mark && mark.timeline > timeline)) return;
    this.mark =
      mark?.timeline === timeline
        ? {
            timeline,
            position: position > mark.position ? position : mark.position,
            departures: Math.max(departures, mark.departures),
          }
        : { timeline, position, departures };
  }

  /**
   * Finds out whether a promoted server has all of the process's commits. Call it for each new
   * connection, before any `extend` on that.
   * @param ask returns where the server has left the former timeline; undefined: unknown
   * @throws the errors of `ask`
   */
  async reach(server: Server, ask: () => Promise<bigint | undefined>): Promise<void> {
    // If the timeline rose further, the position may belong to one in between.
    const precedes = (mark?: Mark): mark is Mark =>
      mark !== undefined && follows(server.timeline, mark.timeline);
    if (this.survivedOn(server)) return;
    // The address may have gone back to the former primary, and commits there void the proof.
    this.survived = undefined;
    if (!precedes(this.mark)) return;
    const replayed = await ask();
    const { mark } = this;
    if (precedes(mark) && replayed !== undefined && replayed >= mark.position)
      this.survived = { serverId: server.id, mark };
  }

  /** The last mark before a promotion, if this server is known to have all commits up to it. */
  survivedOn(server: Server): Mark | undefined {
    return this.survived?.serverId === server.id ? this.survived.mark : undefined;
  }

  /** Whether the process has found this server's successor complete. A later commit here is lost. */
  hasLeft(server: Server): boolean {
    return this.survived?.mark.timeline === server.timeline;
  }
}
