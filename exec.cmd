@rem `npm start` begins with `exec` (docs/adr/0161). Windows' cmd has none, and finds this file instead.
@%*
