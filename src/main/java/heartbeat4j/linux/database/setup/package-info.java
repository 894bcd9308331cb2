/** The steps of {@code ha replica init} and {@code ha replica apply} on one host. */
package heartbeat4j.linux.database.setup;
