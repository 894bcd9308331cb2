/** Converts keepalived and ldirectord configurations for {@code ha import}. */
package heartbeat4j.tools.migrate;
