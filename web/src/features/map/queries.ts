import { reading } from '../../api/client';

/** The query for the whole map. Add a `refetchInterval`. */
export const mapQuery = { queryKey: ['activity', 'map'], queryFn: reading('/v1/activity/map') };
