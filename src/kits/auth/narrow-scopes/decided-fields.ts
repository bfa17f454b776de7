/**
 * The fields of each response on which somebody has decided. A narrow scope gets no other field.
 * Before you add one, ask whether it can hold a payload, an error's text, a URL or a secret. If so,
 * also give it a mask in hidden-parts.ts.
 */
import { fields, WHOLE, type Fields } from './masks.js';

const error = fields('code message status answer');
const debug = fields('worker stack');
const key = fields('key keyBase64 tombstone');
const position = fields('topic partition offset');
const identity = fields('messageId eventId source type', key, position);
const headers = fields('name value valueBase64');
const gap = fields('topic partition fromOffset toOffset reason at');
const undelivered = fields('events isExact');
const states = fields('healthy behind failing stalled paused disabled');
const flow = fields('published delivered failed deadLettered');
const health = fields(
  'state reason message since losesAt certificateExpiresAt storageWarning orderWarning matchWarning',
  {
    lastGap: fields('at reasons events'),
  },
);

const topic = fields(
  `uid name status managed kafkaTopicId partitions replicationFactor retentionSeconds retentionBytes
   checkSchemas enforceSchemas requireSchemas requireTenant openToTenants portal decode
   cloudEventsHeaders maxEventBytes deduplicationSeconds createdAt`,
  {
    customerTransform: fields('omit keep'),
    tenantFrom: fields('header field'),
    typeFrom: fields('header field'),
    copiedHeaders: fields('attribute partition offset foundAt'),
  },
);

const scheduledEvent = fields(
  `id source type key tenant topic eventId messageId status publishAt createdAt keyId duplicate
     warning replaced`,
  { error, event: WHOLE },
);

const start = fields('time group otherwise', { offsets: WHOLE });
const limit = fields('concurrency maxPerSecond');
const limits = { perTenant: limit, perKey: limit, debounce: fields('seconds maxSeconds') };
const batch = fields('maxEvents maxBytes maxSeconds');
const files = fields('url format compression partitionBy successMarker', {
  s3: fields('endpoint region pathStyle machineRole'),
});
const queue = fields(
  `leaseSeconds delaySeconds ordering deadLetterTopic outcomeTopic shareOutcomes resultSeconds
   payload consumerGroup priorities maxResultBytes breakerThreshold enforceSchemas`,
  limit,
  limits,
  { retry: fields('maxAttempts backoffSeconds maxLostLeases') },
);
const webhook = fields('url ordering timeoutSeconds payload traceHeaders showInPortal', limit, {
  ...limits,
  batch,
  headers: WHOLE,
  retry: fields('maxAttempts backoffSeconds jitter'),
  oauth2: fields('tokenUrl clientId clientSecret authentication scope useClientCertificate', {
    parameters: WHOLE,
  }),
  clientCertificate: fields('certificate ca subject expiresAt key'),
});

const backlog = fields(
  `unread waiting waitingInOrder running delayed retrying dead backlog oldestAgeSeconds limited
   unsentOutcomes lastWithoutTenantAt lastWithoutKeyAt isEmpty isCaughtUp workers readFromKafka`,
  {
    waitingByPriority: fields('high normal low'),
    undelivered,
    undecodable: fields('events skipped lastAt'),
    limitedGroups: fields('limit tenant key waiting'),
    oneOwner: fields('subscription setting'),
  },
);
const figures = fields('id name kind topic currentTopics tenant failed deadLetters', {
  health,
  undelivered,
});
const troubled = fields('total', { data: fields('lag waiting consumerGroup', figures) });

const groupFigures = fields(
  'topic state message since members lag isLagComplete lagSeconds lagTrend losesAt deadLetters',
  { stoppedAt: position, queue: fields('id state message') },
);
const consumerGroup = fields('id owner muted topicCount', groupFigures);
const groupLine = fields('id state stoppedAtOffset');

const attempt = fields(
  'subscription at type eventId messageId status trigger number durationMs responseStatus file',
  position,
  { error, debug },
);
const delivery = fields(
  'id tenant state reason attempts createdAt startedAt finishedAt nextAttemptAt data_base64',
  identity,
  { error, data: WHOLE },
);
const outcome = fields('state reason finished deliveredAt', {
  subscription: fields('id kind tenant status consumerGroup'),
  next: fields('step at'),
  attempts: attempt,
  error,
});
const match = fields('result startOffset', {
  filter: fields('revision isCurrent moreClauses unreadPayload', {
    clauses: fields('field test negated', { expected: WHOLE, found: WHOLE }),
  }),
});

/** By the name of the response, or of the items of its page. */
export const decidedFields = {
  nothing: {},
  tenant: fields('uid id status name createdAt deadLetters unavailable', {
    metadata: WHOLE,
    limits: fields('endpoints eventsPerSecond'),
    health: fields('state endpoints', { subscriptions: states }),
    activity: fields('lastPublishedAt lastDeliveredAt'),
  }),
  topic,
  topicFigures: fields('published trend sizeBytes subscriptions', topic, {
    portalBoundary: fields('kafkaTopicId', { offsets: WHOLE, leaderEpochs: WHOLE }),
  }),
  offsets: fields('offlinePartitions', { partitions: fields('partition fromOffset toOffset') }),
  eventType: fields(
    `uid topic type version newestVersion compatibility description deprecated exampleCount
     createdAt checking notice`,
    { schema: WHOLE, examples: WHOLE },
  ),
  schemaFaults: fields('checking', {
    faults: fields('type tenant reason count firstAt lastAt detail partition offset'),
    rejected: fields('type tenant count firstAt lastAt detail'),
    health: fields('state message isSample'),
  }),
  event: fields('messageId storedAt encodedWith dataText', key, position, {
    headers,
    record: fields('key value', { headers }),
    event: WHOLE,
  }),
  foundEvent: fields('tenant storedAt excerpt', identity),
  trial: fields('unmatched', {
    counts: fields('tried matched changed failed'),
    events: fields('partition offset type subject storedAt matches effect'),
    samples: fields('partition offset type effect failure before after isTruncated'),
  }),
  scheduledEvent,
  listedScheduledEvent: scheduledEvent,
  schedule: fields(
    'id uid tenant cron everySeconds topic timezone missed status nextRuns createdAt updatedAt',
    {
      event: WHOLE,
      lastRun: fields('id at status', { error }),
      lastSkipped: fields('from until reason'),
    },
  ),
  source: fields(
    `uid id name url topic tenant provider secretCount publicUrl toleranceSeconds keepHeaders idFrom
     typeFrom keyFrom tokenHeader verifyToken maxBodyBytes timeoutSeconds maxRequestsPerSecond
     lastAcceptedAt lastRefusedAt createdAt`,
    {
      hmac: fields('header prefix algorithm encoding secretEncoding signedText timeFrom'),
      health: fields('state reason message since'),
      refused: WHOLE,
      notFound: WHOLE,
    },
  ),
  refusal: fields('at reason detail eventId eventType'),
  subscription: fields(
    `uid id name topic topics currentTopics kind tenant allTenants raw deadLetterRetentionSeconds
     recordHeaders status reason since createdAt`,
    { start, queue, webhook, health, filter: WHOLE, startOffsets: WHOLE },
    { transform: fields('omit keep', { body: WHOLE }), batch: { ...batch, files } },
  ),
  subscriptionFigures: fields(
    'uid consumerGroup target backlog delivered errorRate trend lastDeliveredAt',
    figures,
  ),
  consumerGroup,
  // `kafka` is null for all keys but an admin's.
  consumerGroupDetails: fields('omissions', consumerGroup, {
    topics: fields('perSecond', groupFigures, {
      queues: fields('id state message'),
      partitions: fields('fromQueue fromKafka'),
    }),
    kafka: fields('type protocol state coordinator', {
      members: fields('id instanceId clientId host partitionCount'),
    }),
  }),
  map: fields('since omissions', {
    nodes: fields('id kind name count forTenants state message perSecond deadLetters'),
    edges: fields('from to perSecond learntFrom state'),
  }),
  overview: fields(
    'since topics subscriptions groups notificationsTopic lag deadLetters unavailable',
    flow,
    {
      undelivered,
      health: states,
      flows: fields('total', { data: fields('topic', flow) }),
      unhealthy: troubled,
      unhealthyGroups: fields('total', { data: consumerGroup }),
      withGaps: troubled,
      withDeadLetters: troubled,
    },
  ),
  series: { data: fields('at p50Seconds p99Seconds backlog', flow) },
  counts: fields('waiting delayed running retrying dead completed completedSince approximate', {
    waitingByPriority: fields('high normal low'),
  }),
  backlog,
  stats: fields(
    `readers offlinePartitions pending maxPending failingSince nextAttemptAt conditionalWrites
     completeBefore`,
    backlog,
    {
      partitions: fields('topic partition committedOffset startOffset endOffset lag leased', {
        behind: fields('fromOffset reason'),
      }),
      lastFailure: fields('at', { error }),
      written: fields('files events sizeBytes'),
    },
  ),
  gap,
  file: fields('name url partition fromOffset toOffset events undecodable sizeBytes writtenAt'),
  operation: fields(
    'id subscriptionUid type status total delivered failed createdAt finishedAt confirmation expiresAt',
  ),
  attempt,
  delivery: {
    ...delivery,
    event: WHOLE,
    request: fields('rebuilt method url body bodyEncoding bodyBytes bodyTruncated', { headers }),
  },
  deadLetter: fields('id attempts deadAt', identity, {
    error,
    moveError: error,
    debug,
    headers,
    event: WHOLE,
  }),
  failureGroup: fields(
    'id type code status pattern retrying deadLetters firstFailedAt lastFailedAt',
    {
      example: { ...identity, error },
      debug,
    },
  ),
  peek: fields('topic filterDigest resultSeconds warning', limits, {
    messages: fields('messageId', key, position, {
      headers,
      record: fields('timestamp key value headers'),
      event: WHOLE,
    }),
  }),
  job: fields('resultKept resultError version maxAttempts supersededByOffset', delivery, {
    progress: WHOLE,
    result: WHOLE,
    debug,
  }),
  deliveriesOfEvent: fields('messageId storedAt attemptsCompleteSince nextCursor', key, {
    totals: fields('subscriptions matched unknown beforeStart filtered otherTenant'),
    groups: groupLine,
    data: fields(
      `hasEarlierAttempts isOnlyWatched resultKept resultError hasDeadLetter waitsForOffset
       supersededByOffset`,
      outcome,
      { match, progress: WHOLE, result: WHOLE, file: fields('url writtenAt') },
    ),
  }),
  timelineEvent: fields(
    `messageId causationId depth topic tenant eventId source type publishedBy state reason at copies
     excerpt moreDeliveries moreGroups foldedAfter`,
    {
      groups: groupLine,
      position,
      reminder: fields('scheduledAt error'),
      deliveries: fields('failed answer', outcome),
    },
  ),
  batchJob: fields(
    `id uid name topic allTenants raw sliceEvents leaseSeconds maxAttempts maxFileBytes tenant status
     undecodable remainingSeconds folderUrl createdAt endedAt`,
    { filter: WHOLE, from: start, to: start, files, error: fields('code message since') },
    {
      slices: fields('total pending leased done failed'),
      offsets: fields('total done failed'),
      gaps: fields('count offsets'),
    },
  ),
  slice: fields(
    'partition fromOffset toOffset number status nextOffset epoch leaseExpiresAt error',
    {
      result: WHOLE,
      gaps: gap,
    },
  ),
} satisfies Record<string, Fields>;

/** The name of a response. */
export type ResponseName = keyof typeof decidedFields;

/** The fields that a page of these items has beside `data` and `nextCursor`. */
export const besideItems: Partial<Record<ResponseName, Fields>> = {
  event: fields('offlinePartitions', {
    scanned: fields('partition toOffset examined remaining'),
    gaps: gap,
  }),
  foundEvent: { searched: fields('from to backTo topics skippedTopics') },
  topicFigures: fields('total since'),
  subscriptionFigures: fields('total since unavailable'),
  consumerGroup: fields('total omissions mutedPatterns'),
  attempt: fields('completeSince'),
  delivery: fields('isPartial'),
  timelineEvent: fields(
    'correlationId tenant otherTenants complete ended truncated skippedTopics unavailableModules',
    { totals: fields('events dead expired retrying running waiting unknown delayed completed') },
  ),
};
