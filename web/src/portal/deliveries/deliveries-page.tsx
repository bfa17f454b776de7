import { PageHeader } from '../../components/portable';
import { DeliveryList } from './delivery-list';

/** The deliveries to all endpoints. */
export function DeliveriesPage() {
  return (
    <>
      <PageHeader title="Deliveries" description="Your events, and whether they have arrived." />
      <DeliveryList />
    </>
  );
}
