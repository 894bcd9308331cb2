/** {@code ha check} and {@code ha import}. */
package heartbeat4j.tools.config;
