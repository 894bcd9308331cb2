/** Creates all threads and executors, and bridges a shortage of tasks on the host. */
package heartbeat4j.linux.threads;
