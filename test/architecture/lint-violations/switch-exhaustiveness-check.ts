/** The `default` hides that nobody has decided about `parked`. */
export function isWaiting(state: 'ready' | 'parked'): boolean {
  switch (state) {
    case 'ready':
      return true;
    default:
      return false;
  }
}
