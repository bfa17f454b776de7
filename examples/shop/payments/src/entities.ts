import { Column, Entity, PrimaryColumn, PrimaryGeneratedColumn } from 'typeorm';

/** A message whose work is done. The primary key stops a repeat. */
@Entity('handled')
export class HandledMessage {
  @PrimaryColumn('text', { name: 'message_id' })
  messageId!: string;
}

/** One booking. */
@Entity('payments')
export class Payment {
  @PrimaryGeneratedColumn()
  id!: number;

  @Column('text', { name: 'order_id' })
  orderId!: string;

  /** The driver returns a `bigint` as text. */
  @Column('bigint')
  cents!: string;
}
