import {
  clearActivity,
  clearJobs,
  clearResults,
  clearScheduler,
  clearSchemaFaults,
  clearSources,
  clearSubscriptions,
} from '#kafka/contracts/tenant-deletion.contracts.js';

/** A request for each other module that stores something of a tenant. */
export const clearRequests = [
  clearSubscriptions,
  clearSources,
  clearScheduler,
  clearJobs,
  clearResults,
  clearSchemaFaults,
  clearActivity,
] as const;
