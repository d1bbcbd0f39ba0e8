<?xml version="1.0" encoding="utf-8"?>
<testsuites name="warren.load" tests="16" failures="1" errors="0" time="0.000">
  <testsuite errors="0" failures="1" name="warren.load" skipped="15" tests="16" time="0.000" hostname="controller" timestamp="2026-12-29T14:27:59">
    <properties>
      <property name="verdict" value="not enough runs" />
    </properties>
    <testcase name="api-latency-p50: not worse than the base" classname="warren.load.changes" time="0.000">
      <skipped type="skipped" message="API latency p50: 2.49 ms, now 2.41 ms, change in % -3.1 (-90 to +868): not enough runs (+9)" />
      <system-out>API latency p50: 2.49 ms, now 2.41 ms, change in % -3.1 (-90 to +868): not enough runs (+9)</system-out>
    </testcase>
    <testcase name="api-latency-p99: not worse than the base" classname="warren.load.changes" time="0.000">
      <skipped type="skipped" message="API latency p99: 11.9 ms, now 11 ms, change in % -7.9 (-100 to &gt;999): not enough runs (+15)" />
      <system-out>API latency p99: 11.9 ms, now 11 ms, change in % -7.9 (-100 to &gt;999): not enough runs (+15)</system-out>
    </testcase>
    <testcase name="cpu-per-call: not worse than the base" classname="warren.load.changes" time="0.000">
      <skipped type="skipped" message="CPU per call: 0.897 ms, now 0.894 ms, change in % -0.3 (-68 to +209): not enough runs (+2)" />
      <system-out>CPU per call: 0.897 ms, now 0.894 ms, change in % -0.3 (-68 to +209): not enough runs (+2)</system-out>
    </testcase>
    <testcase name="background-cpu: not worse than the base" classname="warren.load.changes" time="0.000">
      <skipped type="skipped" message="Background CPU: 1.55 %, now 1.55 %, change in % -0.2 (-100 to &gt;999): not enough runs (+17)" />
      <system-out>Background CPU: 1.55 %, now 1.55 %, change in % -0.2 (-100 to &gt;999): not enough runs (+17)</system-out>
    </testcase>
    <testcase name="allocated-per-call: not worse than the base" classname="warren.load.changes" time="0.000">
      <skipped type="skipped" message="Allocated per call: 18.2 KB, now 17.7 KB, change in % -2.8 (-88 to +694): not enough runs (+7)" />
      <system-out>Allocated per call: 18.2 KB, now 17.7 KB, change in % -2.8 (-88 to +694): not enough runs (+7)</system-out>
    </testcase>
    <testcase name="create-p50: not worse than the base" classname="warren.load.changes" time="0.000">
      <skipped type="skipped" message="Create p50: 12.9 ms, now 14.4 ms, change in % +11 (-100 to &gt;999): not enough runs (+3)" />
      <system-out>Create p50: 12.9 ms, now 14.4 ms, change in % +11 (-100 to &gt;999): not enough runs (+3)</system-out>
    </testcase>
    <testcase name="delete-p50: not worse than the base" classname="warren.load.changes" time="0.000">
      <skipped type="skipped" message="Delete p50: 35.6 ms, now 22.4 ms, change in % -37 (-100 to &gt;999): not enough runs (+37)" />
      <system-out>Delete p50: 35.6 ms, now 22.4 ms, change in % -37 (-100 to &gt;999): not enough runs (+37)</system-out>
    </testcase>
    <testcase name="scheduling-work: not worse than the base" classname="warren.load.changes" time="0.000">
      <skipped type="skipped" message="Time to place: 0.0828 s, now 0.117 s, change in % +42 (-100 to &gt;999): not enough runs (+4)" />
      <system-out>Time to place: 0.0828 s, now 0.117 s, change in % +42 (-100 to &gt;999): not enough runs (+4)</system-out>
    </testcase>
    <testcase name="manager-memory: not worse than the base" classname="warren.load.changes" time="0.000">
      <skipped type="skipped" message="Manager memory: 42.1 MB, now 42 MB, change in % -0.2 (-98 to &gt;999): not enough runs (+2)" />
      <system-out>Manager memory: 42.1 MB, now 42 MB, change in % -0.2 (-98 to &gt;999): not enough runs (+2)</system-out>
    </testcase>
    <testcase name="service-creation: not worse than the base" classname="warren.load.changes" time="0.000">
      <skipped type="skipped" message="Service creation: 40/s, now 40/s, change in % +0.0 (-78 to +361): not enough runs (+1)" />
      <system-out>Service creation: 40/s, now 40/s, change in % +0.0 (-78 to +361): not enough runs (+1)</system-out>
    </testcase>
    <testcase name="reads-during-create-p50: not worse than the base" classname="warren.load.changes" time="0.000">
      <skipped type="skipped" message="Reads in create p50: 6 ms, now 8.89 ms, change in % +48 (-100 to &gt;999): not enough runs (+112)" />
      <system-out>Reads in create p50: 6 ms, now 8.89 ms, change in % +48 (-100 to &gt;999): not enough runs (+112)</system-out>
    </testcase>
    <testcase name="reads-during-create-p99: not worse than the base" classname="warren.load.changes" time="0.000">
      <skipped type="skipped" message="Reads in create max: 11.8 ms, now 15.9 ms, change in % +34 (-100 to &gt;999): not enough runs (+11)" />
      <system-out>Reads in create max: 11.8 ms, now 15.9 ms, change in % +34 (-100 to &gt;999): not enough runs (+11)</system-out>
    </testcase>
    <testcase name="reads-during-delete-p50: not worse than the base" classname="warren.load.changes" time="0.000">
      <skipped type="skipped" message="Reads in delete p50: 13.2 ms, now 7.49 ms, change in % -43 (-100 to &gt;999): not enough runs (+93)" />
      <system-out>Reads in delete p50: 13.2 ms, now 7.49 ms, change in % -43 (-100 to &gt;999): not enough runs (+93)</system-out>
    </testcase>
    <testcase name="reads-during-delete-p99: not worse than the base" classname="warren.load.changes" time="0.000">
      <skipped type="skipped" message="Reads in delete max: 23 ms, now 16.3 ms, change in % -29 (-100 to &gt;999): not enough runs (+119)" />
      <system-out>Reads in delete max: 23 ms, now 16.3 ms, change in % -29 (-100 to &gt;999): not enough runs (+119)</system-out>
    </testcase>
    <testcase name="list-average: not worse than the base" classname="warren.load.changes" time="0.000">
      <skipped type="skipped" message="List average: 3.1 ms, now 3.03 ms, change in % -2.3 (-100 to &gt;999): not enough runs (+5)" />
      <system-out>List average: 3.1 ms, now 3.03 ms, change in % -2.3 (-100 to &gt;999): not enough runs (+5)</system-out>
    </testcase>
    <testcase name="The new program passes" classname="warren.load.gate" time="0.000">
      <failure type="not enough runs" message="Not enough runs for API latency p50, CPU per call and Allocated per call: about 9 more per side are needed." />
      <system-out>Not enough runs for API latency p50, CPU per call and Allocated per call: about 9 more per side are needed.</system-out>
    </testcase>
  </testsuite>
</testsuites>
