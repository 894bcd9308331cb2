<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <!-- The trimmed Bouncy Castle jar: only the digests and HMac are used. The upstream jar is sixteen times larger, and its
       signature, which the JVM verifies at each start and which keeps its classes out of the AOT cache, costs the daemon 11 MB of memory. -->
  <id>digests</id>
  <formats>
    <format>jar</format>
  </formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <dependencySets>
    <dependencySet>
      <includes>
        <include>org.bouncycastle:bcprov-jdk18on</include>
      </includes>
      <unpack>true</unpack>
      <unpackOptions>
        <includes>
          <include>org/bouncycastle/LICENSE.class</include>
          <include>org/bouncycastle/asn1/*.class</include>
          <include>org/bouncycastle/asn1/x9/*.class</include>
          <include>org/bouncycastle/crypto/*.class</include>
          <include>org/bouncycastle/crypto/digests/*.class</include>
          <include>org/bouncycastle/crypto/macs/HMac.class</include>
          <include>org/bouncycastle/crypto/params/*.class</include>
          <include>org/bouncycastle/util/*.class</include>
          <include>org/bouncycastle/util/encoders/*.class</include>
        </includes>
      </unpackOptions>
    </dependencySet>
  </dependencySets>
</assembly>
