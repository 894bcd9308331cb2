/**
 * The entry points: {@code heartbeat}, {@code ha}, {@code cl_status}, {@code hb_standby} and {@code
 * hb_takeover}.
 */
package heartbeat4j.tools;
