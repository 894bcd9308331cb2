/**
 * Makes the TCP clients of a virtual IP notice that it has moved. Nothing here affects ownership,
 * and no failure here fails a group.
 */
package heartbeat4j.daemon.clients;
