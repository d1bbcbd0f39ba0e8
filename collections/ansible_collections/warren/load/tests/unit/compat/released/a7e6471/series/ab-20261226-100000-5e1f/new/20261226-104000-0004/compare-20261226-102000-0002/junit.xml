<?xml version="1.0" encoding="utf-8"?>
<testsuites name="warren.load" tests="8" failures="2" errors="0" time="0.000">
  <testsuite errors="0" failures="2" name="warren.load" skipped="0" tests="8" time="0.000" hostname="desk" timestamp="2026-12-26T17:25:21">
    <properties>
      <property name="verdict" value="slower" />
    </properties>
    <testcase name="api-latency-p50: not worse than the base" classname="warren.load.changes" time="0.000">
      <failure type="slower" message="API latency p50: 1.75 ms, now 2.62 ms, change in % +50 (+47 to +53): slower" />
      <system-out>API latency p50: 1.75 ms, now 2.62 ms, change in % +50 (+47 to +53): slower</system-out>
    </testcase>
    <testcase name="api-latency-p99: not worse than the base" classname="warren.load.changes" time="0.000">
      <system-out>API latency p99: 17.7 ms, now 17.7 ms, change in % +0.0 (-3.9 to +4.1): no change beyond ±4.1 %</system-out>
    </testcase>
    <testcase name="cpu-per-call: not worse than the base" classname="warren.load.changes" time="0.000">
      <system-out>CPU per call: 4.85 ms, now 4.85 ms, change in % +0.0 (-2.0 to +2.0): no change beyond ±2.0 %</system-out>
    </testcase>
    <testcase name="allocated-per-call: not worse than the base" classname="warren.load.changes" time="0.000">
      <system-out>Allocated per call: 313 KB, now 313 KB, change in % +0.0 (-2.0 to +2.0): no change beyond ±2.0 %</system-out>
    </testcase>
    <testcase name="create-p50: not worse than the base" classname="warren.load.changes" time="0.000">
      <system-out>Create p50: 7.8 ms, now 7.8 ms, change in % +0.0 (-3.9 to +4.1): no change beyond ±4.1 %</system-out>
    </testcase>
    <testcase name="scheduler-period: not worse than the base" classname="warren.load.changes" time="0.000">
      <system-out>Scheduler period: 5 s, now 5 s, change in % +0.0 (-3.9 to +4.1): no change beyond ±4.1 %</system-out>
    </testcase>
    <testcase name="manager-memory: not worse than the base" classname="warren.load.changes" time="0.000">
      <system-out>Manager memory: 36.4 MB, now 36.4 MB, change in % +0.0 (-3.9 to +4.1): no change beyond ±4.1 %</system-out>
    </testcase>
    <testcase name="The new program passes" classname="warren.load.gate" time="0.000">
      <failure type="slower" message="API latency p50 +50 %: beyond the threshold of 5 %." />
      <system-out>API latency p50 +50 %: beyond the threshold of 5 %.</system-out>
    </testcase>
  </testsuite>
</testsuites>
