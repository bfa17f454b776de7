@rem `npm start` begins with `exec` (docs/design/start.md). Windows' cmd has none, and finds this file instead.
@%*
