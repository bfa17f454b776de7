import { Injectable } from '@nestjs/common';

import { activityReports } from '#kafka/contracts/activity.contracts.js';
import { TransportCore } from '#kafka/transport/transport-core.js';
import { ContractViolated } from '#kafka/transport/transport.errors.js';
import { assertFits, parseValue } from '#kafka/transport/wire/contract-schemas.js';
import { headerNames } from '#kafka/transport/wire/headers.js';
import type { ActivityReport } from '#model/deliveries/attempt-report.js';
import type { LogRecord } from '#model/log/log-record.js';

/** The Kafka topic of reports, and their form in it: signed JSON. */
@Injectable()
export class ReportTopic {
  readonly name: string;

  constructor(private readonly core: TransportCore) {
    this.name = core.names.ofReports(activityReports);
  }

  /** Creates the topic if it is missing. @throws LogError, InternalTopicMisshapen */
  ensure(): Promise<void> {
    return this.core.topics.ensure(new Map([[this.name, 'reports']]));
  }

  /** Makes the next `ensure` ask Kafka: somebody may have deleted the topic. */
  forget(): void {
    this.core.topics.forget([this.name]);
  }

  /** Sends a report's JSON. @throws LogError, TransportUnavailable; Kafka may have stored it */
  async send(text: string): Promise<void> {
    const signature = Buffer.from(this.core.signer.sign([this.name, text]));
    const headers = [{ name: headerNames.signature, value: signature }];
    const value = Buffer.from(text);
    const record = { key: null, value, headers, partitionBy: signature, partition: 0 };
    try {
      await this.ensure();
      await this.core.sender.send([{ topic: this.name, records: [record] }]);
    } catch (error) {
      this.forget();
      throw error;
    }
  }

  /** The report in a record. @throws ContractViolated if it is forged or malformed */
  open({ value, headers }: Pick<LogRecord, 'value' | 'headers'>): ActivityReport {
    const { name, schema } = activityReports;
    const signature = headers.find((header) => header.name === headerNames.signature);
    if (!this.core.signer.isValid([this.name, value?.toString()], signature?.value.toString())) {
      throw new ContractViolated(`A message of ${name} lacks the installation's signature.`);
    }
    const report = parseValue(name, value);
    assertFits(name, schema, report);
    return report as ActivityReport;
  }
}
