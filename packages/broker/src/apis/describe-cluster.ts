import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import { describeClusterApi } from '@millrace/kafka-protocol/messages/describe-cluster.js';
import { api } from './api.js';

/** DescribeCluster: this broker is the whole cluster. */
export const describeCluster = api({
  ...describeClusterApi,
  versions: '0-2',
  handle({ endpointType }, { broker, advertised }) {
    const errorCode = errorOfEndpointType(endpointType);
    if (errorCode !== ErrorCode.NONE) {
      return { errorCode, endpointType: BROKER_ENDPOINT, clusterId: '', brokers: [] };
    }
    const { nodeId, clusterId } = broker.node;
    return {
      errorCode,
      clusterId,
      controllerId: nodeId,
      brokers: [{ brokerId: nodeId, ...advertised }],
    };
  },
});

/** Kinds of listeners (KIP-919). */
const BROKER_ENDPOINT = 1;
const CONTROLLER_ENDPOINT = 2;

/** The controller has no listener of its own. */
function errorOfEndpointType(endpointType: number): ErrorCode {
  if (endpointType === BROKER_ENDPOINT) return ErrorCode.NONE;
  return endpointType === CONTROLLER_ENDPOINT
    ? ErrorCode.MISMATCHED_ENDPOINT_TYPE
    : ErrorCode.UNSUPPORTED_ENDPOINT_TYPE;
}
