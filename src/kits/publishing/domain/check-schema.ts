import type { CloudEvent } from '#model/events/cloud-event.js';
import type { SchemaFault, SchemaValidator } from '#model/events/schema/compile-schema.js';
import type { SchemaChecking } from '#model/topics/topic-state.js';
import { SchemaMismatch, SchemaMissing, SchemaUnusable } from './admission.errors.js';

/** A topic's schemas, and how it uses them. */
export interface SchemaRules {
  readonly checking: Exclude<SchemaChecking, 'off'>;
  /** Returns the validator for an event type, if the topic has one. @throws SchemaUnusable */
  readonly validatorOf: (type: string) => SchemaValidator | undefined;
  /** Is told of each event for which `checkSchema` throws SchemaMismatch or SchemaMissing. */
  readonly onRejected?: (event: CloudEvent, fault: EventFault) => void;
}

/** The event does not match its schema, its type has none, or the schema cannot be compiled. */
export const faultReasons = ['mismatch', 'missing', 'unusable'] as const;

/** The result of a failed check. It is no Error, because every event of a topic may have one. */
export interface EventFault {
  readonly reason: (typeof faultReasons)[number];
  readonly detail: string;
  readonly errors?: readonly SchemaFault[];
}

const faultOf = ({ type, data }: CloudEvent, rules: SchemaRules): EventFault | undefined => {
  const validate = rules.validatorOf(type);
  if (validate === undefined)
    return { reason: 'missing', detail: `The topic has no schema for events of type "${type}".` };
  if (data !== undefined && data.kind !== 'json')
    return {
      reason: 'mismatch',
      detail: `Data of type "${type}" must be JSON, because it has a schema.`,
    };
  const errors = validate(data?.value ?? null, data?.length ?? 0);
  const first = errors[0];
  if (first === undefined) return undefined;
  const subject = first.path === '' ? 'The data' : first.path;
  const detail = `The data does not match the schema of type "${type}": ${subject} ${first.message}.`;
  return { reason: 'mismatch', detail, errors };
};

/** An event's fault, whatever the topic does about it. */
export const onlyCheck = (event: CloudEvent, rules: SchemaRules): EventFault | undefined => {
  try {
    return faultOf(event, rules);
  } catch (error) {
    if (!(error instanceof SchemaUnusable)) throw error;
    return { reason: 'unusable', detail: error.message };
  }
};

/** Whether a topic keeps an event with this fault from its consumers. */
export const isRejected = ({ reason }: EventFault, { checking }: Pick<SchemaRules, 'checking'>) =>
  checking === 'require' || (checking === 'enforce' && reason !== 'missing');

/**
 * Checks an event against its schema. Data that is not JSON never matches; missing data counts as
 * null.
 * @returns the event's fault, if it has one that the topic accepts
 * @throws SchemaMissing, SchemaMismatch, SchemaUnusable
 */
export const checkSchema = (event: CloudEvent, rules: SchemaRules): EventFault | undefined => {
  if (rules.checking === 'check') return onlyCheck(event, rules);
  const fault = faultOf(event, rules);
  if (fault === undefined) return undefined;
  const { type } = event;
  const { reason, detail, errors } = fault;
  if (isRejected(fault, rules)) rules.onRejected?.(event, fault);
  if (reason === 'mismatch')
    throw new SchemaMismatch(`${detail} Correct it, or turn off the topic's enforceSchemas.`, {
      type,
      errors,
    });
  if (rules.checking === 'require')
    throw new SchemaMissing(`${detail} Register one, or turn off the topic's requireSchemas.`, {
      type,
    });
  return fault;
};
