// Lists the JVM flags that Java has removed. Each table is keyed by the last tested release that accepts the flag.

/** The Java releases that every flag was tested with: the LTS releases and the newest one. */
export const testedReleases = [8, 11, 17, 21, 25, 26];

/** The names of removed -XX flags, as whitespace-separated patterns. */
export const xxNamesRemovedAfter: Readonly<Record<number, string>> = {
  8: `
    AdaptiveSizePausePolicy AdjustConcurrency AutoGCSelectPauseMillis BackEdgeThreshold
    CMSCompactWhenClearAllSoftRefs CMSDumpAtPromotionFailure CMSFullGCsBeforeCompaction
    CMSIncrementalDutyCycle CMSIncrementalDutyCycleMin CMSIncrementalMode CMSIncrementalOffset
    CMSIncrementalPacing CMSParPromoteBlocksToClaim CMSPermGenSweepingEnabled CMSPrintEdenSurvivorChunks
    ClearFPUAtPark CodeCacheMinimumFreeSpace CollectGen0First ConvertSleepToYield ConvertYieldToSleep
    DefaultThreadPriority ExplicitGCInvokesConcurrentAndUnloadsClasses FenceInstruction G1LogLevel
    G1TraceEagerReclaimHumongousObjects G1TraceStringSymbolTableScrubbing G1UseConcMarkReferenceProcessing
    GCLogFileSize JNIDetachReleasesMonitors LazyBootClassLoader LogJFR NmethodSweepCheckInterval
    NmethodSweepFraction NumberOfGCLogFiles ParallelGCVerbose PreInflateSpin PredictedLoadedClassCount
    PrintAdaptiveSizePolicy PrintCMSInitiationStatistics PrintCMSStatistics PrintClassHistogramAfterFullGC
    PrintClassHistogramBeforeFullGC PrintFLSCensus PrintFLSStatistics PrintGCApplicationConcurrentTime
    PrintGCApplicationStoppedTime PrintGCCause PrintGCDateStamps PrintGCID PrintGCTaskTimeStamps
    PrintGCTimeStamps PrintHeapAtGC PrintHeapAtGCExtended PrintJNIGCStalls PrintOldPLAB PrintOopAddress
    PrintPLAB PrintParallelOldGCPhaseTimes PrintPromotionFailure PrintReferenceGC
    PrintStringDeduplicationStatistics PrintTLAB PrintTenuringDistribution ReadPrefetchInstr
    ReflectionWrapResolutionErrors SafepointPollOffset StarvationMonitorInterval ThreadSafetyMargin
    TraceDynamicGCThreads TraceGen0Time TraceGen1Time TraceMetadataHumongousAllocation
    TraceParallelOldGCTasks UnlockCommercialFeatures Use486InstrsOnly UseAltSigs UseAutoGCSelectPolicy
    UseBoundThreads UseCGroupMemoryLimitForHeap UseCMSCollectionPassing UseCMSCompactAtFullCollection
    UseCompilerSafepoints UseFastAccessorMethods UseFastEmptyMethods UseGCLogFileRotation UseMemSetInBOT
    UseParNewGC UseSplitVerifier UseStringCache UseVMInterruptibleIO WorkAroundNPTLTimedWaitHang`,
  11: `
    AOTLibrary AggressiveOpts AllowJNIEnvProxy AllowNonVirtualCalls AssumeMP BindGCTaskThreadsToCPUs
    BranchOnRegister CMS\\w+ CalculateClassFingerprint CheckEndorsedAndExtDirs CompactFields
    CompilationPolicyChoice CompilerThreadHintNoPreempt Debugging DeferPollingPageLoopCount
    DeferThrSuspendLoopCount EmitSync EnableTracing ErrorReportServer FLSAlwaysCoalesceLarge
    FLSCoalescePolicy FLSLargestBlockCoalesceProximity FailOverToOldVerifier FastTLABRefill
    FieldsAllocationStyle ForceNUMA G1PretouchAuxiliaryMemory G1RSetScanBlockSize
    GCLockerInvokesConcurrent GCTaskTimeStampEntries InitialBootClassLoaderMetaspaceSize
    InsertMemBarAfterArraycopy LIRFillDelaySlots MaxPermSize MethodProfileWidth MonitorBound
    MonitorInUseLists MustCallLoadClassInternal NativeMonitorFlags NativeMonitorSpinLimit
    NativeMonitorTimeout NeedsDeoptSuspend OldPLABWeight ParGCDesiredObjsFromOverflowList
    ParGCTrimOverflow ParGCUseLocalOverflow PermSize PrintAOT PrintJNIResolving PrintSafepointStatistics
    PrintSafepointStatisticsCount PrintSafepointStatisticsTimeout PrintSharedSpaces PrintVMQWaitTime
    ProfileIntervals ProfileIntervalsTicks ProfileVM ProfilerPrintByteCodeStatistics ProfilerRecordPC
    ResizeOldPLAB SafepointSpinBeforeYield SharedMiscCodeSize SharedMiscDataSize SharedReadOnlySize
    SharedReadWriteSize ShenandoahRefProcFrequency ShenandoahSoftMaxHeapSize SurvivorAlignmentInBytes
    SyncFlags SyncKnobs SyncVerbose ThreadLocalHandshakes Tier3AOTBackEdgeThreshold
    Tier3AOTCompileThreshold Tier3AOTInvocationThreshold Tier3AOTMinInvocationThreshold TraceBiasedLocking
    TraceClassLoading TraceClassLoadingPreorder TraceClassPaths TraceClassResolution TraceClassUnloading
    TraceExceptions TraceLoaderConstraints TraceMonitorInflation TraceRedefineClasses
    TraceSafepointCleanupTime TransmitErrorReport UnlinkSymbolsALot UseAOT UseAdaptiveGCBoundary
    UseCMSBestFit UseCMSInitiatingOccupancyOnly UseConcMarkSweepGC UseCriticalCMSThreadPriority
    UseGCTaskAffinity UseLWPSynchronization UseLargePagesInMetaspace UseLegacyJNINameEscaping
    UseLockedTracing UseMembar UseOSErrorReporting UseParallelOldGC UseRDPCForConstantTableBase
    VMThreadHintNoPreempt VerifyMergedCPBytecodes ZMarkStacksMax ZPath ZStallOnOutOfMemory`,
  17: `
    AliasLevel AlwaysLockClassLoader AssertOnSuspendWaitFailure BiasedLockingBulkRebiasThreshold
    BiasedLockingBulkRevokeThreshold BiasedLockingDecayTime BiasedLockingStartupDelay CriticalJNINatives
    ExtendedDTraceProbes FilterSpuriousWakeups G1EagerReclaimHumongousObjects
    G1EagerReclaimHumongousObjectsWithStaleRefs G1RSetRegionEntries G1RSetSparseRegionEntries
    MinInliningThreshold PreferContainerQuotaForCPUCount PrefetchFieldsAhead PrintSharedDictionary
    ShenandoahSuspendibleWorkers ShenandoahUnloadClassesFrequency SuspendRetryCount SuspendRetryDelay
    TraceSuspendWaitFailures UseBiasedLocking UseCodeAging UseContainerCpuShares UseHeavyMonitors
    UseOptoBiasInlining`,
  21: `
    AdaptiveSizePolicyCollectionCostMargin ArrayAllocatorMallocLimit BaseFootPrintEstimate
    DefaultMaxRAMFraction DoReserveCopyInSuperWord DontYieldALot G1ConcRSHotCardLimit G1ConcRSLogCacheSize
    G1ConcRefinementGreenZone G1ConcRefinementRedZone G1ConcRefinementServiceIntervalMillis
    G1ConcRefinementThresholdStep G1ConcRefinementYellowZone G1UseAdaptiveConcRefinement
    GCLockerEdenExpansionPercent HeapFirstMaximumCompactionCount InitialRAMFraction InlineCacheBufferSize
    MaxGCMinorPauseMillis MaxRAMFraction MinRAMFraction NUMAPageScanRate OldSize
    ParallelOldDeadWoodLimiterMean ParallelOldDeadWoodLimiterStdDev PostLoopMultiversioning
    PreserveAllAnnotations ProcessDistributionStride RTMAbortRatio RTMAbortThreshold
    RTMLockingCalculationDelay RTMLockingThreshold RTMRetryCount RTMSpinLoopCount RTMTotalCountIncrRate
    RefDiscoveryPolicy RegisterFinalizersAtInit ScavengeBeforeFullGC ShenandoahHumongousThreshold
    TLABStats UseCounterDecay UseEmptySlotsInSupers UseHugeTLBFS UseNotificationThread UseRTMDeopt
    UseRTMForStackLocks UseRTMLocking UseRTMXendForLockBusy UseSHM`,
  25: `
    PerfDataSamplingInterval ShenandoahGenerationalCensusAtEvac ShenandoahPacingCycleSlack
    ShenandoahPacingIdleSlack ShenandoahPacingMaxDelay ShenandoahPacingSurcharge
    UseLinuxPosixThreadCPUClocks ZGenerational ZMarkStackSpaceLimit`,
};

/** Other flags that later releases do not recognize. */
export const otherFlagsRemovedAfter: Readonly<Record<number, RegExp>> = {
  8: /^-(?:Xincgc|Xoptimize|d64)$/,
  11: /^-Xconcgc$/,
  21: /^-(?:Xfuture|Xnoagent)$/,
};

/** Flags that later releases recognize but reject, even with -XX:+IgnoreUnrecognizedVMOptions. */
export const rejectedAfter: Readonly<Record<number, RegExp>> = {
  8: /^-(?:D(?:java\.(?:ext|endorsed)\.dirs=)|Xbootclasspath(?:\/p)?:|(?:Xrun|agentlib:)hprof\b)/,
  21: /^-Djava\.security\.manager(?:$|=(?!disallow$))/,
};
