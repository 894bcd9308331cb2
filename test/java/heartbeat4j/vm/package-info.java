/** Tests on booted virtual machines, outside the default run: {@code test/run --vm}. */
package heartbeat4j.vm;
