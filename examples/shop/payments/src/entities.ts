import { Column, Entity, PrimaryGeneratedColumn } from 'typeorm';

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
