<configuration>
  <!-- Millions of faults would be told; the trace of a seed tells what happened. -->
  <root level="OFF"/>
</configuration>
