/** moto's tests that fail against Millrace, by reason. docs/reference/sqs.md explains the reasons. */
export const EXPECTED_FAILURES: Readonly<Record<string, readonly string[]>> = {
  'no IAM': ['test_permissions', 'test_add_permission_errors', 'test_remove_permission_errors'],
  'a fixed address, and regions': [
    'test_create_queues_in_multiple_region',
    'test_get_queue_with_prefix',
  ],
  'AWS answers as Millrace does': [
    'test_message_with_invalid_attributes',
    'test_delete_message_errors',
    'test_send_messages_to_fifo_without_message_group_id',
  ],
  'input that SQS does not document as valid': [
    'test_create_queue_with_different_attributes_fail',
    'test_message_retention_period',
    'test_message_delay_is_more_than_15_minutes',
  ],
  'exact text': [
    'test_get_queue_attributes',
    'test_change_message_visibility_on_unknown_receipt_handle',
    'test_message_with_attributes_invalid_datatype',
  ],
  'the handle of an earlier receive': [
    'test_delete_message_using_old_receipt_handle',
    'test_change_message_visibility_on_old_message',
    'test_batch_change_message_visibility_on_old_message',
  ],
  'one message of a group at a time': ['test_receive_messages_with_message_group_id'],
  'no limit on purges': ['test_purge_queue_twice_raises_purge_in_progress'],
};

/** It gives a dead letter 0.1 s to move, so it may pass or fail. It never counts as passed. */
export const RACE = 'test_fifo_send_message_when_same_group_id_is_in_dlq';
