/**
 * Commands keep the error codes that their version has documented
 * (docs/design/foundations.md#error-codes). Pure.
 */

/** Each with its code in REST, or with the paths of the fields that REST calls `REQUEST.INVALID`. */
export const formerCodes: Readonly<Record<string, string | RegExp>> = {
  'ACCESS.KEY_NOT_FOUND': 'KEYS.NOT_FOUND',
  'CATALOG.DATA_DELETE_REQUIRED': 'TOPICS.DATA_DELETE_REQUIRED',
  'CATALOG.PARTITIONS_CANNOT_SHRINK': 'TOPICS.PARTITIONS_CANNOT_SHRINK',
  'CATALOG.READ_ONLY_FOR_TENANTS': 'TOPICS.READ_ONLY_FOR_TENANTS',
  'CATALOG.REORDER_NOT_ALLOWED': 'TOPICS.REORDER_NOT_ALLOWED',
  'CATALOG.REPLICATION_FIXED': 'TOPICS.REPLICATION_FIXED',
  'CATALOG.RETENTION_BELOW_DELAY': 'TOPICS.RETENTION_BELOW_DELAY',
  'CATALOG.SCHEMA_SETTINGS_CONFLICT': /Schemas$/,
  'CATALOG.TOPIC_BUSY': 'TOPICS.BUSY',
  'CATALOG.TOPIC_HAS_SUBSCRIPTIONS': 'TOPICS.HAS_SUBSCRIPTIONS',
  'CATALOG.TOPIC_HAS_UNDELIVERED': 'TOPICS.HAS_UNDELIVERED',
  'CATALOG.TOPIC_MISSING_IN_KAFKA': 'TOPICS.MISSING_IN_KAFKA',
  'CATALOG.TOPIC_NAME_INVALID': 'TOPICS.NAME_INVALID',
  'CATALOG.TOPIC_NOT_MANAGED': 'TOPICS.NOT_MANAGED',
  'CATALOG.TOPIC_USED_WITHOUT_TENANT': 'TOPICS.USED_WITHOUT_TENANT',
  'SCHEDULER.SCHEDULE_INVALID': /^(cron|everySeconds|timezone|topic|event)\b/,
  'SCHEDULER.SCHEDULE_NOT_FOUND': 'SCHEDULES.NOT_FOUND',
  'SCHEDULER.TOO_MANY_SCHEDULES': 'SCHEDULES.TOO_MANY',
  'SUBSCRIPTIONS.BATCH_LIMIT_INVALID': /^batch\.max/,
  'SUBSCRIPTIONS.QUEUE_BACKOFF_INVALID': /^queue\.retry\.backoffSeconds$/,
  'SUBSCRIPTIONS.QUEUE_DELAY_INVALID': 'QUEUES.DELAY_INVALID',
  'SUBSCRIPTIONS.SETTINGS_MISSING': /\.url$/,
  'SUBSCRIPTIONS.SETTINGS_UNEXPECTED': /^\w+$/,
  'SUBSCRIPTIONS.WEBHOOK_BATCH_CONFLICT': /^webhook\.batch$/,
  'SUBSCRIPTIONS.WEBHOOK_BATCH_INVALID': /^webhook\.batch\./,
  'SUBSCRIPTIONS.WEBHOOK_SCHEDULE_INVALID': /^webhook\.retry\.backoffSeconds$/,
};

/**
 * The code that a command documents for an error, if REST has another.
 * @param path of the field, if the error is that one field breaks a rule
 */
export const formerCodeOf = (documented: readonly string[], code: string, path?: string) =>
  documented.find((each) => {
    const now = formerCodes[each];
    return now instanceof RegExp ? path !== undefined && now.test(path) : now === code;
  });
