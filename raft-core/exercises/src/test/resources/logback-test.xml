<configuration>
  <!-- Servers with a wrong core fail on purpose, and the verdict says why. -->
  <root level="off"/>
</configuration>
