/** Confirms with the kernel that a file system is closed when its script says "stopped". */
package heartbeat4j.daemon.storage;
