/** Preloaded: Millrace and its broker take this process for one in a container of 512 MB. */
process.constrainedMemory = () => 512 * 1024 ** 2;
