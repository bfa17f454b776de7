/** The command line, and the requests that receivers get. Neither layout nor broker matters. */
import '../command-line.test.js';
import '../webhook-requests.test.js';
