const PATHS = {
  pulse: 'M3 12h4l3-7 4 14 3-7h4',
  waves: 'M3 6q3-3 6 0t6 0 6 0M3 12q3-3 6 0t6 0 6 0M3 18q3-3 6 0t6 0 6 0',
  branches: 'M3 12h18M7 12c6 0 3-7 9-7h5M7 12c6 0 3 7 9 7h5',
  search: 'M4 11a7 7 0 1 0 14 0 7 7 0 1 0-14 0M16 16l5 5',
  clock: 'M3 12a9 9 0 1 0 18 0 9 9 0 1 0-18 0M12 7v5l3 2',
  inbound: 'M3 12h12M11 8l4 4-4 4M14 4h6v16h-6',
  servers: 'M4 4h16v6H4zM4 14h16v6H4zM7 7h1M7 17h1',
  key: 'M3 16a5 5 0 1 0 10 0 5 5 0 1 0-10 0M12 12l8-8M17 7l3 3',
  list: 'M4 6h1M9 6h11M4 12h1M9 12h11M4 18h1M9 18h11',
  dark: 'M20 14A8 8 0 1 1 10 4a7 7 0 0 0 10 10',
  light:
    'M8 12a4 4 0 1 0 8 0 4 4 0 1 0-8 0M12 2v2M12 20v2M2 12h2M20 12h2M5 5l1 1M18 18l1 1M5 19l1-1M18 6l1-1',
  copy: 'M9 9h11v11H9zM5 15H4V4h11v1',
  check: 'M5 13l4 4L19 7',
  close: 'M6 6l12 12M18 6L6 18',
  ascending: 'M7 14l5-5 5 5',
  descending: 'M7 10l5 5 5-5',
  unsorted: 'M8 9l4-4 4 4M8 15l4 4 4-4',
};

/** A decorative icon in the colour of the text. */
export function Icon({ name }: { name: keyof typeof PATHS }) {
  return (
    <svg className="icon" viewBox="0 0 24 24" aria-hidden="true">
      <path d={PATHS[name]} />
    </svg>
  );
}
