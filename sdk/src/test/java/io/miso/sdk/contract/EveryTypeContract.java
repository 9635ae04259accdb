package io.miso.sdk.contract;

/** What the published services have no operations for, or not all. */
interface EveryTypeContract
    extends BoundedCounterContract,
        OneValueRegisterContract,
        RemoveWinsContract,
        MapContract,
        KindContract,
        CollectionContract,
        CombinationContract,
        LargeValueContract {}
