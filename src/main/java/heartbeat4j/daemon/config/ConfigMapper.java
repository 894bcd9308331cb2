package heartbeat4j.daemon.config;

import heartbeat4j.config.model.AddressRules;
import heartbeat4j.config.model.AuthKeys;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.Configuration.MessageFormat;
import heartbeat4j.config.model.MediumConfig;
import heartbeat4j.daemon.engine.EngineConfig;
import heartbeat4j.daemon.engine.SignedMessageCodec;
import heartbeat4j.linux.link.Medium;
import heartbeat4j.linux.link.PingTarget;
import heartbeat4j.linux.process.RespawnedPrograms;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.placement.PlacementFactory;
import heartbeat4j.protocol.resources.address.AddressPolicy;
import heartbeat4j.protocol.wire.Compression;
import heartbeat4j.protocol.wire.EncodingOptions;
import heartbeat4j.protocol.wire.auth.Key;
import heartbeat4j.protocol.wire.auth.Keyring;
import heartbeat4j.protocol.wire.auth.Method;
import java.net.StandardProtocolFamily;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Maps the configuration to the settings of the engine, the links and the respawned programs. */
public final class ConfigMapper {
  private ConfigMapper() {}

  public static EngineConfig engineConfig(
      Configuration configuration, NodeUuid uuid, boolean manageResources) {
    Policy policy = configuration.policy();
    if (!manageResources) {
      policy = policy.withoutGroups();
    }
    AddressRules rules = configuration.addressRules();
    AddressPolicy addresses =
        new AddressPolicy(
            rules.probe(),
            rules.conflict() == AddressRules.Conflict.TAKE,
            rules.families() == AddressRules.Families.ANY);
    return new EngineConfig(
        policy,
        addresses,
        keyring(configuration.keys()),
        encodingOptions(configuration),
        uuid,
        PlacementFactory.STANDARD);
  }

  public static List<RespawnedPrograms.Line> respawnLines(Configuration configuration) {
    return configuration.respawnedPrograms().stream()
        .map(c -> new RespawnedPrograms.Line(c.user(), c.command(), c.failfast()))
        .toList();
  }

  public static SignedMessageCodec codec(Configuration configuration) {
    return new SignedMessageCodec(keyring(configuration.keys()), encodingOptions(configuration));
  }

  static Keyring keyring(AuthKeys keys) {
    List<Key> all = new ArrayList<>();
    for (AuthKeys.Key key : keys.keys()) {
      Method method = Method.parse(key.method().keyword()).orElseThrow();
      all.add(Key.of(key.number(), method, key.bytes()));
    }
    return Keyring.of(keys.signingKeyNumber(), all);
  }

  private static EncodingOptions encodingOptions(Configuration configuration) {
    Configuration.Wire wire = configuration.wire();
    Compression compression =
        switch (wire.compression()) {
          case ZLIB -> Compression.ZLIB;
          case BZ2 -> Compression.BZ2;
        };
    return new EncodingOptions(
        wire.format() == MessageFormat.CLASSIC,
        compression,
        wire.thresholdKilobytes() * 1024,
        wire.traditional());
  }

  public static List<Medium> udpMedia(Configuration configuration) {
    return configuration.media().stream().flatMap(m -> toUdpMedium(m).stream()).toList();
  }

  public static List<PingTarget> pingTargets(Configuration configuration) {
    List<PingTarget> targets = new ArrayList<>();
    configuration.media().stream()
        .flatMap(medium -> toPingTarget(medium).stream())
        .filter(p -> configuration.pings().find(NodeName.of(p.name())).isPresent())
        .forEach(targets::add);
    if (configuration.nodes().size() == 2) {
      configuration.tiebreaker().addresses().stream()
          .filter(address -> configuration.pings().find(address).isEmpty())
          .map(ConfigMapper::tiebreakerPingTarget)
          .forEach(targets::add);
    }
    return targets;
  }

  private static PingTarget tiebreakerPingTarget(NodeName address) {
    boolean v6 = address.text().contains(":");
    return new PingTarget(
        address.text(),
        List.of(address.text()),
        v6 ? StandardProtocolFamily.INET6 : StandardProtocolFamily.INET);
  }

  private static Optional<PingTarget> toPingTarget(MediumConfig medium) {
    return switch (medium) {
      case MediumConfig.Ping m ->
          Optional.of(new PingTarget(m.host(), List.of(m.host()), StandardProtocolFamily.INET));
      case MediumConfig.PingGroup m ->
          Optional.of(new PingTarget(m.name(), m.hosts(), StandardProtocolFamily.INET));
      case MediumConfig.Ping6 m ->
          Optional.of(new PingTarget(m.host(), List.of(m.host()), StandardProtocolFamily.INET6));
      case MediumConfig.Bcast _,
          MediumConfig.Ucast _,
          MediumConfig.Mcast _,
          MediumConfig.Ucast6 _,
          MediumConfig.Mcast6 _,
          MediumConfig.Serial _ ->
          Optional.empty();
    };
  }

  private static Optional<Medium> toUdpMedium(MediumConfig medium) {
    return switch (medium) {
      case MediumConfig.Bcast m -> Optional.of(new Medium.Bcast(m.networkInterface(), m.port()));
      case MediumConfig.Ucast m ->
          Optional.of(new Medium.Ucast(m.networkInterface(), m.host(), m.port()));
      case MediumConfig.Mcast m ->
          Optional.of(
              new Medium.Mcast(m.networkInterface(), m.group(), m.port(), m.ttl(), m.loop()));
      case MediumConfig.Ucast6 m ->
          Optional.of(
              new Medium.Ucast(
                  m.networkInterface(),
                  m.address().getHostAddress(),
                  m.port(),
                  StandardProtocolFamily.INET6));
      case MediumConfig.Mcast6 m ->
          Optional.of(
              new Medium.Mcast(m.networkInterface(), m.group(), m.port(), m.hops(), m.loop()));
      case MediumConfig.Serial _,
          MediumConfig.Ping _,
          MediumConfig.PingGroup _,
          MediumConfig.Ping6 _ ->
          Optional.empty();
    };
  }
}
