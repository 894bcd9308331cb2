package heartbeat4j.config.hacf;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.DatabaseResource;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.List;
import java.util.stream.Stream;

/**
 * How a check can refer to a service.
 *
 * @param names the names of its scripts, units, agents and processes, in lower case
 * @param clients the programs that connect to it, and to no other kind of service
 * @param ports its default TCP ports
 */
record ServiceTraits(List<String> names, List<String> clients, List<String> ports) {
  private static final List<ServiceTraits> WELL_KNOWN =
      List.of(
          known("nginx openresty", "", "80 443"),
          known("apache apache2 httpd", "", "80 443"),
          known("lighttpd", "", "80 443"),
          known("caddy", "", "80 443"),
          known("haproxy", "", "80 443"),
          known("varnish varnishd", "varnishadm", "80 6081"),
          known("tomcat", "", "8080 8443"),
          known("postgresql postgres postmaster pgsql", "pg_isready psql", "5432"),
          known("mysql mysqld mariadb mariadbd", "mysql mysqladmin mariadb mariadb-admin", "3306"),
          known("redis redis-server", "redis-cli", "6379"),
          known("postfix", "", "25"),
          known("named bind bind9", "rndc", "53"),
          known("smb smbd samba", "smbclient", "445"));

  private static ServiceTraits known(String names, String clients, String ports) {
    return new ServiceTraits(
        ConfigText.splitWords(names), ConfigText.splitWords(clients), ConfigText.splitWords(ports));
  }

  static ServiceTraits of(Resource service) {
    List<String> arguments = service.arguments();
    boolean agent = service.script().equals("OCF") && arguments.size() >= 2;
    String program =
        DatabaseResource.of(service).map(DatabaseResource::driver).orElse(service.script());
    String name =
        ConfigText.lowerCase(agent ? arguments.get(arguments.size() - 2) : program)
            .replaceFirst("\\.service$", "");
    // As in postgresql@15-main, postgresql-15 and tomcat10.
    String product = name.replaceFirst("@.*|-?[0-9.]+$", "");
    ServiceTraits traits =
        WELL_KNOWN.stream()
            .filter(it -> it.names.contains(product))
            .findFirst()
            .orElse(known("", "", ""));
    return new ServiceTraits(
        Stream.concat(Stream.of(name), traits.names.stream()).toList(),
        traits.clients,
        traits.ports);
  }

  /** Whether the program is the client of any well-known service. */
  static boolean isClient(String program) {
    return WELL_KNOWN.stream().anyMatch(it -> it.clients.contains(program));
  }
}
