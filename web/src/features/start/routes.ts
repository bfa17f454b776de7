import { createRoute } from '@tanstack/react-router';
import { appRoute } from '../../app/root-route';
import { textParams } from '../../lib/search-params';
import { StartPage } from './start-page';

/** The overview. Most visits begin here, so its code does not wait for another round trip. */
export const startRoutes = [
  createRoute({
    getParentRoute: () => appRoute,
    path: '/',
    validateSearch: textParams('range', 'plots'),
    component: StartPage,
  }),
] as const;
