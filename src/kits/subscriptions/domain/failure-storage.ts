const SHARE = 'share of MILLRACE_FAILURES_BYTES';
const REMEDY =
  'Retry or delete dead letters, or retry waiting events. The operator can raise the setting.';

/** The text for each level of a subscription's stored failures. None names a tenant. */
export const storageMessages = {
  low: `Its failures take over half of their ${SHARE}. At the limit, new events will wait. ${REMEDY}`,
  'tenants-full': `The failures of some tenants fill their ${SHARE}, so their new events wait in the topic. ${REMEDY}`,
  full: `Its failures fill their ${SHARE}, so new events wait in the topic. ${REMEDY}`,
};

/** How little room a subscription has for further failures. */
export type StorageLevel = keyof typeof storageMessages;
