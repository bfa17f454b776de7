/**
 * Compares the orders with the work of the services. `paid`, `mailed`, `copied` and `reported` list
 * order ids. A mail may go out twice, because no transaction can include it.
 * @returns a sentence for each fault
 */
export function faultsOf(orders, { paid, mailed, copied, reported, reportedCents }) {
  const faults = [];
  const placed = new Set(orders.map(({ id }) => id));
  const lists = { paid, mailed: [...new Set(mailed)], copied, reported };
  for (const [verb, ids] of Object.entries(lists)) {
    for (const id of new Set([...placed, ...ids])) {
      const times = ids.filter((each) => each === id).length;
      if (!placed.has(id)) faults.push(`Order ${id} was ${verb}, but never placed.`);
      else if (times !== 1) faults.push(`Order ${id} was ${verb} ${times} times.`);
    }
  }
  const cents = orders.reduce((sum, order) => sum + order.cents, 0);
  if (reportedCents !== cents) faults.push(`The report has ${reportedCents} of ${cents} cents.`);
  return faults;
}
