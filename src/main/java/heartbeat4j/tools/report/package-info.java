/**
 * {@code ha report}, which collects diagnostic data and masks the secrets in it. As in the
 * configuration parser, each character of a collected text stands for one byte.
 */
package heartbeat4j.tools.report;
