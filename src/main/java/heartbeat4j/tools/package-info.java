/**
 * The layer of the commands and the import. This package has the programs {@code heartbeat}, {@code
 * ha}, {@code cl_status}, {@code hb_standby} and {@code hb_takeover}.
 */
package heartbeat4j.tools;
