/** Describes a configuration for {@code ha check}. */
package heartbeat4j.config.explain;
