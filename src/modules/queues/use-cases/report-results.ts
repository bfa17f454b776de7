import { Injectable } from '@nestjs/common';

import type { Principal } from '../../../auth/principal.js';
import { MillraceError } from '../../../common/errors/millrace-error.js';
import type { LeaseReport, ReportResult } from '../../../delivery/engine/leases.js';
import { PullDelivery, type NamedReport } from '../../../delivery/pull-delivery.js';
import {
  LeasedAgain,
  LeaseEnded,
  MessageDead,
  OwnerUnavailable,
  ReceiptOutdated,
  ResultsNotSaved,
} from '../domain/queues.errors.js';
import { decodeReceipt } from '../domain/receipt.js';
import { QueueDirectory } from '../queue-directory.js';

/** Applies what a worker says about messages that it has received. */
@Injectable()
export class ReportResults {
  constructor(
    private readonly directory: QueueDirectory,
    private readonly delivery: PullDelivery,
  ) {}

  /**
   * @returns for each receipt, in the same order, why the report does not count; undefined: it does,
   *   and that is saved
   * @throws QueueNotFound, QueueBroken
   */
  async execute(
    principal: Principal,
    id: string,
    receipts: readonly string[],
    report: LeaseReport,
  ): Promise<readonly (MillraceError | undefined)[]> {
    const { uid } = await this.directory.require(principal, id);
    const read = receipts.map((receipt) => readReport(uid, receipt, report));
    const valid = read.filter((each): each is NamedReport => !(each instanceof MillraceError));
    const results = (await this.delivery.report(uid, valid))[Symbol.iterator]();
    return read.map((each) =>
      each instanceof MillraceError ? each : errorOf(results.next().value ?? 'elsewhere'),
    );
  }
}

function readReport(
  uid: string,
  receipt: string,
  report: LeaseReport,
): NamedReport | MillraceError {
  try {
    return { name: decodeReceipt(uid, receipt), report };
  } catch (error) {
    if (error instanceof MillraceError) return error;
    throw error;
  }
}

function errorOf(result: ReportResult): MillraceError | undefined {
  switch (result) {
    case 'done':
    case 'settled':
      return undefined;
    case 'dead':
      return new MessageDead();
    case 'ended':
      return new LeaseEnded();
    case 'leased-again':
      return new LeasedAgain();
    case 'outdated':
      return new ReceiptOutdated();
    case 'not-saved':
      return new ResultsNotSaved();
    case 'elsewhere':
      return new OwnerUnavailable();
  }
}
