// The records of two checkpoints of version 0.1, without their first byte.

/** Has a job, a worker, a node, an idempotency key, and replies of several kinds. */
export const FIRST_SAMPLE: readonly { readonly key: string; readonly text: string }[] = [
  { key: 'c', text: '[9,0,0,1763800000000,1,2,2]' },
  {
    key: 'j/j0000000000010000',
    text:
      '["assigned",2,1763800000000,null,0,false,"",0,"p",[["exec","/bin/echo",["grüß","a\\nb"],{"A":"1"},"/tmp","aGk=",""],"default",' +
      '{"team":"x"},{},"leastLoaded","","oneLiveHolder",10000,0,5000,10],[[1,0,1,"w1",2,"assigned",1763800000000,null,null,null]]]',
  },
  { key: 'k/00000000001', text: '["k",-1969702646,1211622138,1,0,1,1763800000000]' },
  { key: 'n/r1', text: '["registry","a:7400",1,{},0,"1",10000,2]' },
  { key: 'r/c1/00000000001', text: '[3,"submittedRange",1,0,1,false]' },
  { key: 'r/c1/00000000002', text: '[3,"refused","jobUnknown","j1"]' },
  { key: 'r/c1/00000000003', text: '[3,"agentSessionOpened"]' },
  { key: 'r/c1/00000000004', text: '[3,"attemptsLost",0]' },
  { key: 'r/c1/00000000005', text: '[3,"jobsAssigned","2"]' },
  { key: 'r/c1/00000000006', text: '[3,"attemptsReported","3"]' },
  { key: 'r/c1/00000000007', text: '[3,"nodeRegistered"]' },
  { key: 'r/c1/00000000008', text: '[3,"featureLevelSet",2]' },
  { key: 'r/c1/0000000001i', text: '[3,"jobsAssigned","0"]' },
  { key: 's/c1', text: '[3,1,9]' },
  { key: 'w/w1', text: '[2,{},4,true,["h"],"1","a","online","c1",1763800000000,0]' },
];

/** Has an HTTP job, a job with limits, and a worker that is being drained. */
export const SECOND_SAMPLE: readonly { readonly key: string; readonly text: string }[] = [
  { key: 'c', text: '[8,0,0,1763800000000,2,0,2]' },
  {
    key: 'j/j0000000000030000',
    text:
      '["ready",4,1763800000000,null,0,false,"",0,"p",[["http","POST","https://example.org/h?a=1",{"X-A":"b"},"aGk=",' +
      '[[200,204]],30000,2],"default",{},{},"leastLoaded","","oneLiveHolder",10000,0,5000,10],[[1,0,1,"w1",2,"lost",1' +
      '763800000000,null,5,[null,"","drained","","",""],true]],1]',
  },
  {
    key: 'j/j0000000000030001',
    text:
      '["assigned",3,1763800000000,null,0,false,"",0,"p",[["exec","c",[],{},"","","",[23,[["nofile",64,-1]],1048576,1' +
      '50,9,"prefer"]],"default",{},{},"leastLoaded","","oneLiveHolder",10000,0,5000,10],[[1,0,2,"w1",2,"assigned",17' +
      '63800000000,null,null,null,true]]]',
  },
  { key: 'r/c1/00000000001', text: '[3,"featureLevelSet",2]' },
  { key: 'r/c1/00000000002', text: '[3,"agentSessionOpened"]' },
  { key: 'r/c1/00000000003', text: '[3,"submittedRange",3,0,2,false]' },
  { key: 'r/c1/00000000004', text: '[3,"jobsAssigned","00"]' },
  { key: 'r/c1/00000000005', text: '[3,"workerSchedulingSet"]' },
  { key: 'r/c1/00000000006', text: '[3,"workerEvicted",2]' },
  { key: 'r/c1/00000000007', text: '[3,"workerSchedulingSet"]' },
  { key: 'r/c1/00000000008', text: '[3,"attemptsReported","1"]' },
  { key: 's/c1', text: '[3,1,8]' },
  {
    key: 'w/w1',
    text: '[2,{},4,true,[],"1","a","online","c1",1763800000000,0,true,"draining",1763800000000,null,"r"]',
  },
];
