/** What the kernel knows about block devices: their mounts, their holders and freezes. */
package heartbeat4j.linux.storage;
