/** Importing this file makes a test fail if a delivery takes a transition that the table lacks. */
import { transitions } from '../delivery-state.js';
import { Delivery } from '../delivery.js';

Delivery.onTransition = (from, to) => {
  if (from === to || transitions[from].includes(to)) return;
  const error = new Error(`A delivery went from ${from} to ${to}.`);
  // The engine catches the errors of attempts and readers, so this one goes around it.
  queueMicrotask(() => {
    throw error;
  });
};
